/**
 * The WAL that a diverged member gives up, and the commits in it.
 *
 * <ul>
 * <li>The files: {@link KeptWal}, {@link WalCopy}, {@link LostWalKeeper}
 * <li>Their commits: {@link WalRecord}, {@link CommitTally}, {@link TableNames}, {@link LostCommits}
 * </ul>
 */
package io.matriarch.lost;
