/** Two clusters, of which one follows the other: what each says of itself, and the orders that it takes. Pure. */
package io.matriarch.site;
