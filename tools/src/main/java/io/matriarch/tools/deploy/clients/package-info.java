/** Connection strings and pool configurations for clients. Start at {@link ClientDriver} and {@link PoolRecipe}. */
package io.matriarch.tools.deploy.clients;
