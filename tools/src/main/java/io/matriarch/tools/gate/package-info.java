/**
 * Lets one long command run at a time. A command passes {@link OperationGate}; {@link LongCommand} says what stands in
 * its way. {@link OperationCommand} ends a record that nothing else can end.
 */
package io.matriarch.tools.gate;
