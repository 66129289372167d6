/**
 * The WAL that a diverged member gives up, and the commits in it.
 *
 * <ul>
 * <li>{@link io.matriarch.lost.KeptWal}: the files.
 * </ul>
 */
package io.matriarch.lost;
