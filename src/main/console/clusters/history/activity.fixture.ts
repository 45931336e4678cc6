/** Buckets of activity for tests. */
import { BUCKET_MS, type ActivityBucket, type ClientBucket } from '#core/activity'

/** The start of a block. */
export const BLOCK_START = 1_700_000_400_000

export const writer = (application: string, fromMs: number, more: Partial<ClientBucket> = {}): ClientBucket => ({
  application,
  user: 'shop',
  addresses: ['10.0.4.11'],
  connections: 4,
  active: { cpu: 0.5 },
  writing: { fromMs, toMs: fromMs + 9_500, sessions: 4 },
  ...more,
})

export const calm = (fromMs: number, more: Partial<ActivityBucket> = {}): ActivityBucket => ({
  nodeId: 'n1',
  fromMs,
  takesWrites: true,
  polls: 20,
  writesPerSecond: 400,
  clients: [writer('shop-api', fromMs, { caught: { own: { polls: 5, count: 5, ageMs: 2 } } })],
  ...more,
})

export const BLOCKER = { application: 'nightly-import', user: 'etl', statement: 'UPDATE orders SET status = ?' }

export const blocked = (fromMs: number, blocker = BLOCKER): ActivityBucket =>
  calm(fromMs, {
    writesPerSecond: 100,
    clients: [
      writer('shop-api', fromMs, {
        active: { lock: 4 },
        caught: { lock: { polls: 20, count: 30, ageMs: 120, table: 'orders', blocker } },
      }),
      writer(blocker.application, fromMs, { user: blocker.user }),
    ],
  })

export const bucketsFrom = (
  fromMs: number,
  forMs: number,
  make: (fromMs: number) => ActivityBucket = calm,
): ActivityBucket[] => Array.from({ length: forMs / BUCKET_MS }, (_, at) => make(fromMs + at * BUCKET_MS))
