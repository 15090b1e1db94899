/** The commands that show and steer the placement of groups on members. */
package io.quorate.cli.placement;
