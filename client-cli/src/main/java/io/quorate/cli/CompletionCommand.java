package io.quorate.cli;

import io.quorate.cli.base.SharedOption;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Streams;

import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Callable;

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
final class CompletionCommand implements Callable<Integer>, SharedOption.User {

    enum Shell {
        bash,
        zsh
    }

    @ParentCommand private Kvctl kvctl;

    @Parameters(index = "0", paramLabel = "bash|zsh", description = "Your shell.")
    private Shell shell;

    @Override
    public Set<SharedOption> uses() {
        return EnumSet.noneOf(SharedOption.class);
    }

    @Override
    public Integer call() throws Streams.BrokenStream {
        String script = AutoComplete.bash("kvctl", Kvctl.whole(kvctl.streams()));
        kvctl.streams()
                .line(
                        switch (shell) {
                            case bash -> script;
                            case zsh -> forZsh(script);
                        });
        return ExitCode.DONE;
    }

    /**
     * Wraps the bash script for zsh, which can use bash's completions. The first line lets zsh
     * autoload it as {@code _kvctl}, and the last handles the completion that triggered the load.
     */
    private static String forZsh(String script) {
        return "#compdef kvctl\n"
                + script
                + "\n[[ $funcstack[1] = _kvctl ]] && _bash_complete -F _complete_kvctl\n";
    }
}
