/**
 * Free ports, the runners of a node, and processes that end with the tests. The test kit, Quorate's
 * own tests and its build share these classes. They are not API: other programs should not use
 * them, as they may change in any release. Read {@link io.quorate.testkit.process.NodeRunner}
 * first.
 */
package io.quorate.testkit.process;
