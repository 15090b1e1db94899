package io.quorate.cli;

import io.quorate.cli.base.KvctlCommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Streams;

import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "completion",
        description = "Prints a script that completes kvctl's commands and options in your shell.",
        footer = {
            "",
            "The distribution has the same scripts in share/bash-completion/completions/kvctl and",
            "share/zsh/site-functions/_kvctl.",
            "",
            "Examples:",
            "  source <(kvctl completion bash)      for this shell; put it into ~/.bashrc for all",
            "  source <(kvctl completion zsh)       the same for zsh, with ~/.zshrc",
            "  kvctl completion bash > /etc/bash_completion.d/kvctl"
        })
final class CompletionCommand extends KvctlCommand {

    enum Shell {
        bash,
        zsh
    }

    @Parameters(index = "0", paramLabel = "bash|zsh", description = "Your shell.")
    private Shell shell;

    @Override
    public Integer call() throws Streams.BrokenStream {
        String script = AutoComplete.bash("kvctl", Kvctl.whole(streams()));
        streams().line(shell == Shell.zsh ? forZsh(script) : script);
        return ExitCode.DONE;
    }

    /**
     * Wraps the bash script for zsh, which can use bash's completions. The added first line lets
     * zsh autoload the script as {@code _kvctl} when the user first presses Tab. The added last
     * line runs the completion for that first Tab.
     */
    private static String forZsh(String script) {
        return "#compdef kvctl\n"
                + script
                + "\n[[ $funcstack[1] = _kvctl ]] && _bash_complete -F _complete_kvctl\n";
    }
}
