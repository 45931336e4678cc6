/** A ring buffer of the last `size` samples, for recent percentiles and means. */
export class RecentSamples {
  private readonly values: Float64Array
  private count = 0

  constructor(size: number) {
    this.values = new Float64Array(size)
  }

  add(value: number): void {
    this.values[this.count % this.values.length] = value
    this.count += 1
  }

  /** Percentiles of the `newest` retained samples; null if there are none. `shares` are in [0, 1]. */
  percentiles(shares: readonly number[], newest = this.count): readonly (number | null)[] {
    const sorted = new Float64Array(Math.min(newest, this.values.length))
      .map((_, back) => this.values[(this.count - 1 - back) % this.values.length] ?? 0)
      .sort()
    return shares.map((share) => sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? null)
  }

  mean(): number | null {
    const size = Math.min(this.count, this.values.length)
    if (size === 0) return null
    let sum = 0
    for (let i = 0; i < size; i += 1) sum += this.values[i] ?? 0
    return sum / size
  }
}
