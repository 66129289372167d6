/** The differences between Linux distributions: package names, paths, and the commands that advice suggests. */
package io.matriarch.platform;
