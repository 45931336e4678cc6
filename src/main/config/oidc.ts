/** The section `oidc`. */
import * as v from 'valibot'
import { ROLES, SCOPE_CLUSTERS_MAX, siteGrants } from '#contract/access'
import { hostOf, isLoopbackHost } from '#contract/loopback'
import { clusterReference, optional, required, requireOneOf, secretKeys, textFile, type Source } from './fields'

const text = v.pipe(v.string(), v.minLength(1), v.maxLength(512))

function isIssuer(given: string): boolean {
  const url = URL.canParse(given) ? new URL(given) : null
  if (url === null || url.href !== url.origin + url.pathname) return false
  return url.protocol === 'https:' || (url.protocol === 'http:' && isLoopbackHost(hostOf(url)))
}

const grantSchema = (source: Source) =>
  v.strictObject({
    role: required(v.picklist(ROLES), 'What the members of the group may do.'),
    clusters: optional(
      v.pipe(v.array(clusterReference(source, { atSites: true })), v.minLength(1), v.maxLength(SCOPE_CLUSTERS_MAX)),
      'The clusters that the role applies to. Default: all.',
    ),
    sites: optional(siteGrants, 'The sites that the group may view, or * for all. Default: none.'),
  })

export const oidcSection = (source: Source) =>
  v.pipe(
    v.strictObject({
      issuer: required(
        v.pipe(
          text,
          v.check(isIssuer, 'Specify an https:// URL without a query. Plain HTTP is allowed only on loopback.'),
        ),
        "The provider's issuer URL.",
      ),
      caFile: optional(
        v.pipe(
          textFile(source),
          v.check((file) => file.text.includes('-----BEGIN CERTIFICATE-----'), 'It holds no PEM certificate.'),
        ),
        "The authority of the provider's certificate, in PEM. It replaces the system's.",
      ),
      clientId: required(text, 'The id that the provider has registered for Quorate.'),
      ...secretKeys(source, 'clientSecret', 'the client secret'),
      clientAuthMethod: optional(
        v.picklist(['client_secret_basic', 'client_secret_post']),
        'How the client secret is sent. Default: client_secret_post if the provider lists it, and the other if it is rejected.',
      ),
      scopes: optional(
        v.pipe(v.array(text), v.maxLength(32)),
        'The scopes to request besides openid. Default: those of profile, email and groups that the provider supports.',
      ),
      nameClaim: optional(text, "The claim with a person's name. Default: preferred_username, else email, else sub."),
      groupsClaim: optional(
        text,
        "The claim with a person's groups, or a path such as realm_access.roles. Default: groups.",
      ),
      groups: optional(
        v.pipe(v.record(text, grantSchema(source)), v.minEntries(1)),
        'The role of each group. A person without a role is refused.',
      ),
      emails: optional(
        v.pipe(
          v.record(
            v.pipe(text, v.regex(/^[^@\s*]*@[^@\s*]+$/, 'Specify an address, or a domain as "@example.com".')),
            grantSchema(source),
          ),
          v.minEntries(1),
        ),
        'The role of each verified e-mail address, or of a whole domain, written as "@example.com".',
      ),
    }),
    requireOneOf('groups', 'emails'),
  )
