/** The removal of directories, and the events that record what was done to data. */
package io.matriarch.removal;
