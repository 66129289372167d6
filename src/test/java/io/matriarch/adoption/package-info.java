/** Adopts generated servers with the real command, on machines that are made of namespaces. */
package io.matriarch.adoption;
