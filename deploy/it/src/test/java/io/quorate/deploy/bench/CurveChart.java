package io.quorate.deploy.bench;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Draws {@link Curves} side by side, with puts a second on a logarithmic scale. */
final class CurveChart {

    private static final int LEFT = 70;
    private static final int TOP = 40;
    private static final int PANEL_WIDTH = 220;
    private static final int PLOT_WIDTH = 170;
    private static final int DECADE_HEIGHT = 45;
    private static final int DECADE_MIN = 1;
    private static final int DECADE_MAX = 7;

    private record Line(String name, String colour, ToDoubleFunction<Curves.Point> rate) {}

    private static final List<Line> LINES =
            List.of(
                    new Line("puts a second", "#0969da", Curves.Point::measured),
                    new Line("the processor's limit", "#bf8700", Curves.Point::processorLimit),
                    new Line("the disk's limit", "#6e7781", Curves.Point::diskLimit));

    private final StringBuilder svg = new StringBuilder();

    private CurveChart() {}

    static String svg(Map<String, List<Curves.Point>> curves) {
        var chart = new CurveChart();
        int width = LEFT + curves.size() * PANEL_WIDTH;
        chart.frame(width);
        int left = LEFT;
        for (var curve : curves.entrySet()) {
            chart.panel(left, curve.getKey(), curve.getValue());
            left += PANEL_WIDTH;
        }
        return """
        <svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%.0f"
          font-family="sans-serif" font-size="11">
        <rect width="100%%" height="100%%" fill="white"/>
        %s</svg>
        """
                .formatted(width, y(0) + 50, chart.svg);
    }

    private void frame(int width) {
        for (int decade = DECADE_MIN; decade <= DECADE_MAX; decade++) {
            double rate = Math.pow(10, decade);
            polyline("#eaeef2", "%d,%.0f %d,%2$.0f".formatted(LEFT - 20, y(rate), width - 20));
            text(LEFT / 3.0, y(rate) + 4, "black", brief(rate));
        }
        for (int i = 0; i < LINES.size(); i++)
            text(LEFT + 40 + 140 * i, TOP / 2.0, LINES.get(i).colour, LINES.get(i).name);
    }

    /** The points are equally far apart. */
    private void panel(int left, String name, List<Curves.Point> points) {
        double step = (double) PLOT_WIDTH / Math.max(1, points.size() - 1);
        for (Line line : LINES) {
            polyline(
                    line.colour,
                    IntStream.range(0, points.size())
                            .mapToObj(i ->
                                    "%.0f,%.0f"
                                            .formatted(
                                                    left + i * step,
                                                    y(line.rate.applyAsDouble(points.get(i)))))
                            .collect(joining(" ")));
        }
        for (int i = 0; i < points.size(); i++)
            text(left + i * step, y(0) + 16, "black", brief(points.get(i).x()));
        text(left + PLOT_WIDTH / 2.0, y(0) + 36, "black", name);
    }

    private static double y(double rate) {
        return TOP
                + DECADE_HEIGHT
                        * (DECADE_MAX - Math.clamp(Math.log10(rate), DECADE_MIN, DECADE_MAX));
    }

    private static String brief(double number) {
        if (number >= 1e6) return "%.0fM".formatted(number / 1e6);
        return number >= 1e3 ? "%.0fk".formatted(number / 1e3) : "%.0f".formatted(number);
    }

    private void polyline(String colour, String points) {
        svg.append(
                "<polyline fill=\"none\" stroke-width=\"2\" stroke=\"%s\" points=\"%s\"/>\n"
                        .formatted(colour, points));
    }

    private void text(double x, double y, String colour, String text) {
        svg.append(
                "<text x=\"%.0f\" y=\"%.0f\" text-anchor=\"middle\" fill=\"%s\">%s</text>\n"
                        .formatted(x, y, colour, text));
    }
}
