package io.quorate.deploy.bench;

import java.util.List;

/** The growth of a figure that was sampled at equal intervals. */
final class Trend {

    private Trend() {}

    /** How much the least-squares line rises over the samples, in percent of their mean. */
    static double percent(List<Double> samples) {
        double mean = samples.stream().mapToDouble(Double::doubleValue).average().orElseThrow();
        double middle = (samples.size() - 1) / 2.0;
        double covariance = 0;
        double variance = 0;
        for (int i = 0; i < samples.size(); i++) {
            covariance += (i - middle) * (samples.get(i) - mean);
            variance += (i - middle) * (i - middle);
        }
        return 100 * covariance / variance * (samples.size() - 1) / mean;
    }
}
