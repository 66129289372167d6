/** The command {@code rotate}. Start at {@link RotateCommand} and {@link PasswordRotation}. */
package io.matriarch.tools.deploy.rotation;
