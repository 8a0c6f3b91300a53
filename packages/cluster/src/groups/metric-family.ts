/** A metric of a library. Its name gets the prefix `quorate_`. */
export interface MetricFamily {
  readonly name: string;
  readonly type: 'counter' | 'gauge';
  readonly help: string;
  readonly samples: readonly (readonly [labels: Record<string, string>, value: number, suffix?: string])[];
}
