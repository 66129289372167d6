/** The command {@code report}: one archive for a bug report, with secrets masked. */
package io.matriarch.tools.report;
