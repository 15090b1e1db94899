/** Tests that members survive overload and random requests. */
package io.quorate.deploy.overload;
