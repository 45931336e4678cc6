/** `quorate cluster trust` for an attached cluster: accepts the certificates that its members now show. */
import type { ClusterInfo } from '#contract/clusters'
import { filterByName } from '#core/base'
import { isSameFingerprint, type CertificateName } from '#core/observation'
import type { Context } from './context'
import { failed, printed, type Outcome } from './outcome'

const describe = (certificate: CertificateName | null): string =>
  certificate === null ? 'none' : `${certificate.issuer}\n       ${certificate.fingerprint}`

export async function trustCertificates(
  { call, flags }: Context<{ readonly fingerprint?: string }>,
  cluster: ClusterInfo,
  member: string | undefined,
): Promise<Outcome> {
  const { observations } = (await call('clusters.view', { clusterId: cluster.id })).moment
  const chosen =
    member === undefined
      ? observations
      : filterByName(observations, member, ({ nodeId, name, source }) => [nodeId, name, source.endpoint])
  const { fingerprint } = flags
  if (chosen.length === 0 && member !== undefined) {
    if (fingerprint === undefined) {
      const hint = 'For a server that is not a member yet, specify its address and --fingerprint.'
      return failed({ code: 'not-found', message: `${cluster.name} has no member ${member}.`, hint })
    }
    await call('engines.trust', { clusterId: cluster.id, endpoint: member, fingerprint })
    return printed(`The certificate of ${member} is now trusted.`)
  }
  const changes = chosen.flatMap(({ name, tlsChange }) => (tlsChange ? { name, ...tlsChange } : []))
  const lines: string[] = []
  for (const { name, endpoint, before, after } of changes) {
    if (after === null || !isSameFingerprint(fingerprint ?? after.fingerprint, after.fingerprint)) continue
    await call('engines.trust', { clusterId: cluster.id, endpoint, fingerprint: after.fingerprint })
    lines.push(`The certificate of ${name} is now trusted.\n  Old: ${describe(before)}\n  New: ${describe(after)}`)
  }
  if (lines.length > 0) return printed(lines.join('\n'))
  return failed({
    code: 'not-found',
    message: `No member shows a new certificate${fingerprint === undefined ? '' : ' with that fingerprint'}.`,
    ...(changes.some(({ after }) => after === null) && {
      hint: 'A member no longer offers TLS. Enable it there again, or disable TLS in the cluster’s address.',
    }),
  })
}
