const DAY_MS = 86_400_000

export const LIMITS = {
  queryTimeoutMs: 20_000,
  answerBytesMax: 8 * 1024 * 1024,
  seriesPerAnswerMax: 1_000,
  /** Time is split into tiles of this many points, so that a scrolling chart repeats the same, cacheable queries. */
  tilePoints: 1_000,
  /** Cache limits per server. */
  tilesKeptMax: 120,
  pointsKeptMax: 1_000_000,
  /** The TTL of a tile that ends in the past. It no longer changes, unless Prometheus is backfilled. */
  tileKeptMs: 10 * 60_000,
  /** The TTL of a tile that reaches the present, and of a failure. */
  openTileKeptMs: 30_000,
  /** Across all series of one response to the renderer. */
  pointsMax: 40_000,
  /** A shorter gap in the console's history is a late response, not downtime of the console. */
  holeMsMin: 30_000,
  /** A gap of fewer points is only the spacing of downsampled history. */
  holePointsMin: 3,
  /** A rate needs two scrapes, and Prometheus' default scrape interval is one minute. */
  rateWindowMsMin: 150_000,
  /** The lookback and step of the coverage check. Prometheus allows 11,000 points. */
  checkBackMs: 400 * DAY_MS,
  checkStepMs: DAY_MS,
  textCharactersMax: 200,
} as const
