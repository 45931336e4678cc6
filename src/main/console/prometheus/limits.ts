const DAY_MS = 86_400_000

export const LIMITS = {
  queryTimeoutMs: 20_000,
  answerBytesMax: 8 * 1024 * 1024,
  seriesPerAnswerMax: 1_000,
  /** Time is cut into tiles of this many points, so that a chart that moves asks the same questions again. */
  tilePoints: 1_000,
  /** Of one server. */
  tilesKeptMax: 120,
  pointsKeptMax: 1_000_000,
  /** A tile that ends before the present changes no more, unless Prometheus is filled afterwards. */
  tileKeptMs: 10 * 60_000,
  /** A tile that reaches the present, and a failure. */
  openTileKeptMs: 30_000,
  /** Of all series of one answer to a window. */
  pointsMax: 40_000,
  /** A shorter hole in the console's own history is a late answer, and no time in which it was away. */
  holeMsMin: 30_000,
  /** Or it is only the distance between points that history has thinned. */
  holePointsMin: 3,
  /** A rate needs two scrapes, and Prometheus' default is one each minute. */
  rateWindowMsMin: 150_000,
  /** How far back the check looks, and with which step. Prometheus allows 11,000 points. */
  checkBackMs: 400 * DAY_MS,
  checkStepMs: DAY_MS,
  textCharactersMax: 200,
} as const
