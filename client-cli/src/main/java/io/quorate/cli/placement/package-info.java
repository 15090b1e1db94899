/** The commands that show and control which members hold the replicas of each group. */
package io.quorate.cli.placement;
