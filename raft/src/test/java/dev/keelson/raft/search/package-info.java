/**
 * A breadth-first search through all states of three members. The exhaustive tests of the Raft core
 * and of the server's replica each supply a {@link dev.keelson.raft.search.Model}.
 */
@NullMarked
package dev.keelson.raft.search;

import org.jspecify.annotations.NullMarked;
