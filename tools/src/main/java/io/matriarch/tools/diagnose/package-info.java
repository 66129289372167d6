/**
 * The commands that change nothing and say what is wrong: {@code explain}, {@code doctor}, {@code events} and
 * {@code top}. They collect and print; the pure packages {@code explain} and {@code doctor} judge. Start at
 * {@link Diagnostics}.
 */
package io.matriarch.tools.diagnose;
