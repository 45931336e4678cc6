/** The section `discovery`. */
import * as v from 'valibot'
import { CONSUL_NODE, httpUrl, LISTEN_RULE, parseListenAddress, serviceName } from '#contract/discovery'
import { messageWithHint } from '#contract/failure'
import { saying } from '#contract/issues'
import { isTokenText } from '#contract/loopback'
import { joinHostPort, TextError, type Result } from '#core/base'
import type { DeclaredPublishing, StoredPublishing } from '#console/traffic/discovery'
import { converting, optional, required, secretKeys, secretOf, textFile, type Source } from './fields'
import { compact, type Mapping, type Variables } from './write'

const orError = <Value>(parsed: Result<Value>): Value | Error =>
  parsed.ok ? parsed.value : new TextError(messageWithHint(parsed.error))

const listen = v.pipe(
  v.union([v.string(), v.number()], saying(LISTEN_RULE)),
  converting((given: string | number) => orError(parseListenAddress(String(given)))),
)

export const discoverySection = (source: Source) =>
  v.pipe(
    v.strictObject({
      dns: optional(listen, 'Serves the zone quorate on this IP:PORT, or on this port of 127.0.0.1.'),
      checks: optional(listen, 'Serves the 200-or-503 checks on this IP:PORT, or on this port of 127.0.0.1.'),
      consul: optional(
        v.strictObject({
          url: required(httpUrl, "The address of Consul's HTTP API."),
          node: optional(serviceName, `The external node that holds the entries. Default: ${CONSUL_NODE}.`),
          ...secretKeys(source, 'token', 'an ACL token', (token) => (isTokenText(token) ? null : 'That is no token.')),
          caFile: optional(textFile(source), "The authority of Consul's certificate. Default: those of the system."),
        }),
        "Publishes the answers into Consul's catalog.",
      ),
    }),
    v.transform(({ consul, ...listeners }): DeclaredPublishing => ({
      ...listeners,
      ...(consul && {
        consul: {
          url: consul.url,
          node: consul.node ?? CONSUL_NODE,
          token: secretOf(consul, 'token') ?? null,
          ...(consul.caFile && { ca: consul.caFile.text }),
        },
      }),
    })),
  )

/** Returns the section `discovery` for the stored settings, apart from the `declared` keys. */
export const exportPublishing = (
  { dns, checks, consul, consulToken }: StoredPublishing,
  declared: readonly string[],
  variables: Variables,
): Mapping =>
  compact({
    dns: dns && joinHostPort(dns.host, dns.port),
    checks: checks && joinHostPort(checks.host, checks.port),
    consul:
      consul === null || declared.includes('consul')
        ? null
        : { ...consul, ...(consulToken.kind !== 'none' && variables.reference('token', 'consul')) },
  })
