/** The section `drainGuard`, which turns the webhook for evictions on. */
import * as v from 'valibot'
import { t, type Text } from '#core/base'
import type { DrainGuardSettings } from '#console/maintenance/drain-guard'
import { clusterReference, duration, optional, requireOneOf, secretKeys, secretOf, type Source } from './fields'

const SECRET_CHARACTERS_MIN = 16
const GRANT_LIFETIME = { defaultMs: 60_000, minMs: 5_000, maxMs: 3_600_000 }

const whyUnusable = (secret: string): Text | null =>
  secret.length >= SECRET_CHARACTERS_MIN
    ? null
    : t`The secret must have at least ${SECRET_CHARACTERS_MIN} characters. Generate one with: openssl rand -hex 32`

export const drainGuardSection = (source: Source) =>
  v.pipe(
    v.strictObject({
      ...secretKeys(source, 'secret', "the secret from which the webhook's address is derived", whyUnusable),
      except: optional(v.array(clusterReference(source)), 'Clusters whose pods may always be evicted.'),
      grantLifetime: optional(
        duration(GRANT_LIFETIME),
        'How long an allowed eviction counts while its pod keeps running. Default: 1m.',
      ),
    }),
    requireOneOf('secretFile', 'secretEnv'),
    v.transform((section): DrainGuardSettings => ({
      secret: secretOf(section, 'secret') ?? '',
      except: section.except ?? [],
      grantLifetimeMs: section.grantLifetime ?? GRANT_LIFETIME.defaultMs,
    })),
  )
