/** Makes a running server the primary of a new cluster. Start at {@link Adoption}. */
package io.matriarch.tools.deploy.adoption;
