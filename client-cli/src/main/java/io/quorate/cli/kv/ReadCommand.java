package io.quorate.cli.kv;

import io.quorate.cli.base.ReadQuorumOptions;
import io.quorate.client.QuorumOptions;

import picocli.CommandLine.Mixin;

/** A subcommand that only reads keys. It has the options of reads in a quorum keyspace. */
abstract class ReadCommand extends KvCommand {

    @Mixin private ReadQuorumOptions readQuorum;

    @Override
    protected final QuorumOptions quorum() {
        return readQuorum.over(QuorumOptions.DEFAULT);
    }
}
