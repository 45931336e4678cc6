/** The canary: a periodic test write by the console, with its own login. Off by default. */
import * as v from 'valibot'
import type { CanaryResult } from '#core/observation'
import { call, WRITES_DATA } from './define'
import { loginSchema, passwordFile } from './engines'
import { clusterId } from './fields'

export interface CanaryStatus {
  readonly isOn: boolean
  /** The key or table that it writes. */
  readonly target: string
  /** Null if it writes without a login. */
  readonly user: string | null
  /** True if the password is held in memory only, so that a restart loses it. */
  readonly isInMemory: boolean
  /** Null until it has written to the current leader. */
  readonly result: CanaryResult | null
}

export const CANARY_TIMEOUT_MS = 30_000

export const canaryContract = {
  'canary.status': call<CanaryStatus>('read')(v.object({ clusterId }), ['no-canary']),
  /** Writes once immediately, if there is a leader. If the login or grant fails, nothing changes. */
  'canary.start': call<CanaryStatus>('admin', { operation: WRITES_DATA.operation, configuresCluster: true })(
    v.object({ clusterId, auth: v.nullable(loginSchema), passwordFile }),
    ['no-canary', 'canary-failed'],
    CANARY_TIMEOUT_MS,
  ),
  'canary.stop': call<CanaryStatus>('admin', { configuresCluster: true })(v.object({ clusterId }), ['no-canary']),
} as const
