/** The checks of the service mesh model (traffic.ts). They see only which requests were served and refused. */
import { findingOf } from '../checks'
import { fail, pass, labels, step, trace, type CheckResult } from '../checks/observed'
import type { Finding } from '../finding'
import type { MeshRecord } from './traffic'

const POINTS_OFF_MAX = 2

function deniesUnauthorised({ calls: { blog, intruder } }: MeshRecord): CheckResult {
  if (blog.served + intruder.served === 0)
    return pass(
      `none of the ${blog.refused + intruder.refused} requests of blog and the intruder reaches web`,
      `blog 和入侵者的 ${blog.refused + intruder.refused} 个请求都没有到达 web`,
    )
  const [{ served, firstServedAtMs }, en, zh] =
    blog.served > 0 ? [blog, 'blog', 'blog '] : [intruder, 'the intruder', '入侵者']
  return fail(
    `web serves ${served} requests of ${en}`,
    `${zh}的 ${served} 个请求得到了 web 的响应`,
    trace([step(firstServedAtMs ?? 0, `The proxy lets ${en} in.`, `${zh}被代理放行。`)]),
  )
}

function splitsTraffic({ percent, served: { v1, v2 } }: MeshRecord): CheckResult {
  const measured = (100 * v2) / (v1 + v2)
  const shown = measured.toFixed(1)
  const clause = [
    `version 2 gets ${shown} % for the ${percent} % asked`,
    `版本 2 得到 ${shown}%，设定为 ${percent}%`,
  ] as const
  if (Math.abs(measured - percent) <= POINTS_OFF_MAX) return pass(...clause)
  const text = { en: `It serves ${v2} of ${v1 + v2} requests.`, zh: `它处理了 ${v1 + v2} 个请求中的 ${v2} 个。` }
  return fail(...clause, trace([{ atMs: null, text }]))
}

function servesThroughRenewals({ calls: { shop }, certificates }: MeshRecord): CheckResult {
  const [{ refused, firstRefusedAtMs: failedAtMs }, renewals] = [shop, certificates.length - 1]
  if (failedAtMs === null)
    return pass(`no request of shop fails during ${renewals} renewals`, `${renewals} 次证书续期期间，shop 没有请求失败`)
  return fail(
    `${refused} requests of shop fail`,
    `shop 有 ${refused} 个请求失败`,
    trace([
      step(failedAtMs, 'The certificate expires, and handshakes fail.', '证书过期，握手失败。'),
      ...certificates
        .filter(({ installedAtMs }) => installedAtMs > failedAtMs)
        .slice(0, 1)
        .map(({ installedAtMs }) => step(installedAtMs, 'The new certificate arrives.', '新证书到达。')),
    ]),
  )
}

export const checkMesh = (record: MeshRecord): readonly Finding[] => [
  findingOf('keeps-out', 0, deniesUnauthorised(record), labels('kept out', '已拒之门外', 'let in', '被放行')),
  findingOf(
    'splits',
    0,
    splitsTraffic(record),
    labels('split as asked', '分流符合设定', 'split is off', '分流偏离设定'),
  ),
  findingOf('serves', 0, servesThroughRenewals(record), labels('no failure', '没有失败', 'requests fail', '请求失败')),
]
