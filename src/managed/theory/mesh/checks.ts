/**
 * The checks of the service mesh model (traffic.ts). They see only which requests were served and refused.
 * The service `shop` may call `web`; the service `blog` and an intruder must not.
 *
 * `pass` and `fail` take a clause (a phrase for the verdict's sentence) and the evidence.
 */
import { t } from '#core/base'
import { findingOf } from '../checks'
import { fail, pass, labels, step, trace, type CheckResult } from '../checks/observed'
import type { Finding } from '../finding'
import type { MeshRecord } from './traffic'

/** How far version 2's measured share may be from the configured one, in percentage points. */
const POINTS_OFF_MAX = 2

function deniesUnauthorised({ calls: { blog, intruder } }: MeshRecord): CheckResult {
  if (blog.served + intruder.served === 0)
    return pass(t`none of the ${blog.refused + intruder.refused} requests of blog and the intruder reaches web`)
  const [{ served, firstServedAtMs }, caller] = blog.served > 0 ? [blog, 'blog'] : [intruder, t`the intruder`]
  return fail(
    t`web serves ${served} requests of ${caller}`,
    trace([step(firstServedAtMs ?? 0, t`The proxy lets ${caller} in.`)]),
  )
}

function splitsTraffic({ percent, served: { v1, v2 } }: MeshRecord): CheckResult {
  const measured = (100 * v2) / (v1 + v2)
  const shown = measured.toFixed(1)
  const clause = t`version 2 gets ${shown} % for the ${percent} % asked`
  if (Math.abs(measured - percent) <= POINTS_OFF_MAX) return pass(clause)
  const text = t`It serves ${v2} of ${v1 + v2} requests.`
  return fail(clause, trace([{ atMs: null, text }]))
}

function servesThroughRenewals({ calls: { shop }, certificates }: MeshRecord): CheckResult {
  const [{ refused, firstRefusedAtMs: failedAtMs }, renewals] = [shop, certificates.length - 1]
  if (failedAtMs === null) return pass(t`no request of shop fails during ${renewals} renewals`)
  return fail(
    t`${refused} requests of shop fail`,
    trace([
      step(failedAtMs, t`The certificate expires, and handshakes fail.`),
      ...certificates
        .filter(({ installedAtMs }) => installedAtMs > failedAtMs)
        .slice(0, 1)
        .map(({ installedAtMs }) => step(installedAtMs, t`The new certificate arrives.`)),
    ]),
  )
}

/**
 * One finding for each check, with its labels for passing and failing. 0 is the index of the only system under test.
 */
export const checkMesh = (record: MeshRecord): readonly Finding[] => [
  findingOf('keeps-out', 0, deniesUnauthorised(record), labels(t`kept out`, t`let in`)),
  findingOf('splits', 0, splitsTraffic(record), labels(t`split as asked`, t`split is off`)),
  findingOf('serves', 0, servesThroughRenewals(record), labels(t`no failure`, t`requests fail`)),
]
