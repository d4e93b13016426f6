/** Members and other programs as processes, for tests of all modules. */
@NullMarked
package dev.keelson.member.testing;

import org.jspecify.annotations.NullMarked;
