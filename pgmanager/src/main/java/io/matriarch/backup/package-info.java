/** What a backup repository means for a cluster: what expires, and which timelines are its own. Pure. */
package io.matriarch.backup;
