/** Runs the commands of the manual as its pages print them. */
@NullMarked
package dev.keelson.system.manual;

import org.jspecify.annotations.NullMarked;
