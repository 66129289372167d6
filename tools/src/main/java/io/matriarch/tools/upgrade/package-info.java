/**
 * The command {@code upgrade}. It plans a major upgrade, writes its record, and watches the agents carry it out.
 */
package io.matriarch.tools.upgrade;
