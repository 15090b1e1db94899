package io.quorate.cli.kv;

import io.quorate.cli.base.ReadQuorumOptions;
import io.quorate.client.QuorumOptions;

import picocli.CommandLine.Mixin;

/** A subcommand that only reads keys. It accepts read options for Dynamo-style keyspaces. */
abstract class ReadCommand extends KvCommand {

    @Mixin private ReadQuorumOptions readQuorum;

    @Override
    protected final QuorumOptions quorum() {
        return readQuorum.over(QuorumOptions.DEFAULT);
    }
}
