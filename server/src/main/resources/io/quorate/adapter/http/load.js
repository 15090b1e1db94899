// The members' load over time. A percentile of several members comes from the sum of their
// histograms, because percentiles themselves cannot be averaged.

import {milliseconds, sum} from "./text.js";

// As many samples as a member keeps.
const SAMPLES_MAX = 150;

// The upper bound of a histogram's first bucket. Each further bound is twice the one before.
const FIRST_BOUND_MILLIS = 0.1;
const LAST_BOUND_MILLIS = FIRST_BOUND_MILLIS * 2 ** 15;

// Members start at different times, so each may lack a few samples without a remark.
const MISSING_MAX = 5;

// Each member's samples by their slot: the number of periods since 1970, on the serving node's clock.
const samplesOf = new Map();
let periodMillis;
let lastSlot;

export function record(stats) {
  periodMillis = stats.periodMillis;
  const slotOf = sample => Math.round((stats.at - sample.ageMillis) / periodMillis);
  const reports = stats.reports.filter(report => report.samples?.length);
  if (reports.length === 0) return;
  // A slot is complete when every member that reports has sampled it.
  lastSlot = Math.min(...reports.map(report => slotOf(report.samples.at(-1))));
  for (const {id, samples} of reports) {
    if (!samplesOf.has(id)) samplesOf.set(id, new Map());
    for (const sample of samples) samplesOf.get(id).set(slotOf(sample), sample);
  }
  for (const samples of samplesOf.values()) {
    for (const slot of samples.keys()) if (slot <= lastSlot - SAMPLES_MAX) samples.delete(slot);
  }
}

function merged(histograms) {
  return histograms.reduce((total, buckets) => buckets.map((count, index) => count + (total[index] ?? 0)), []);
}

// Interpolates within a bucket, as Prometheus does. Undefined for an empty histogram.
export function p99(histograms) {
  const buckets = merged(histograms);
  let rank = 0.99 * sum(buckets, count => count);
  for (const [index, count] of buckets.entries()) {
    const upper = FIRST_BOUND_MILLIS * 2 ** index;
    const lower = index ? upper / 2 : 0;
    if (count && rank <= count) return Math.min(LAST_BOUND_MILLIS, lower + (upper - lower) * rank / count);
    rank -= count;
  }
  return undefined;
}

export const latency = millis => millis >= LAST_BOUND_MILLIS ? "over 3.2 s" : milliseconds(millis);

// The last slots of some members, oldest first, each with the samples that there are.
function slots(ids, count) {
  return Array.from({length: lastSlot === undefined ? 0 : count}, (_, index) => {
    const slot = lastSlot - count + 1 + index;
    return {at: slot * periodMillis, samples: ids.flatMap(id => samplesOf.get(id)?.get(slot) ?? [])};
  });
}

// The operations a second of some kinds ("reads", "writes", "syncs"); undefined without samples.
export function rateIn(period, kinds) {
  const sampled = period.filter(slot => slot.samples.length);
  const rateOf = sample => sum(kinds, kind => sample[kind].count) * 1000 / sample.millis;
  return sampled.length ? sum(sampled, slot => sum(slot.samples, rateOf)) / sampled.length : undefined;
}

export function p99In(period, kinds) {
  return p99(period.flatMap(slot => slot.samples).flatMap(sample => kinds.map(kind => sample[kind].buckets)));
}

export const CALLS = ["reads", "writes"];
export const currentRate = (ids, kinds) => rateIn(slots(ids, 5), kinds);
export const currentP99 = (ids, kinds) => p99In(slots(ids, 30), kinds);

// All slots since the first sample, but at least a minute, and the members that some of them lack.
export function history(ids) {
  const all = slots(ids, SAMPLES_MAX);
  const first = all.findIndex(slot => slot.samples.length);
  const sampled = first < 0 ? [] : all.slice(first);
  const isIncomplete = id => !samplesOf.has(id)
    || sampled.filter(slot => !samplesOf.get(id)?.has(slot.at / periodMillis)).length > MISSING_MAX;
  return {slots: all.slice(-Math.max(30, sampled.length)), incomplete: ids.filter(isIncomplete)};
}
