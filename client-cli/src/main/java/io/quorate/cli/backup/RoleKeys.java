package io.quorate.cli.backup;

import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sts.model.Credentials;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The temporary keys of an AWS IAM role, renewed before they expire. The SDK's own cache is not
 * used, because it hides a failed renewal, and then signs with expired keys for minutes.
 * Thread-safe.
 */
final class RoleKeys implements AwsCredentialsProvider {

    private static final Duration RENEWAL_MARGIN = Duration.ofMinutes(5);

    private final Supplier<Credentials> sts;
    private final InstantSource clock;
    private Optional<Credentials> last = Optional.empty();

    RoleKeys(Supplier<Credentials> sts, InstantSource clock) {
        this.sts = sts;
        this.clock = clock;
    }

    @Override
    public synchronized AwsCredentials resolveCredentials() {
        Credentials keys = lasting(RENEWAL_MARGIN).orElseGet(this::renew);
        return AwsSessionCredentials.create(
                keys.accessKeyId(), keys.secretAccessKey(), keys.sessionToken());
    }

    private Credentials renew() {
        try {
            last = Optional.of(sts.get());
            return last.get();
        } catch (SdkException failed) {
            return lasting(Duration.ZERO).orElseThrow(() -> failed);
        }
    }

    private Optional<Credentials> lasting(Duration time) {
        return last.filter(keys -> keys.expiration().isAfter(clock.instant().plus(time)));
    }
}
