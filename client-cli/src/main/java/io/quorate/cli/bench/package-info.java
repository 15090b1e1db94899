/**
 * A closed-loop benchmark: each client has one request outstanding. It can measure any store that
 * implements {@link io.quorate.cli.bench.Target}, so different stores can be compared under the
 * same load.
 *
 * <p>Start reading at {@link io.quorate.cli.bench.ClosedLoop}.
 */
package io.quorate.cli.bench;
