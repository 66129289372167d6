/** Rules that all tests share: which run a test belongs to, which programs it needs, and how long the leader lease of its agents is. */
package io.matriarch.harness;
