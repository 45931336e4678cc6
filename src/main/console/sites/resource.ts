/** The kind `site`. An admin may set sites up, but needs a grant to see their clusters. */
import * as v from 'valibot'
import { issueText, saying } from '#contract/issues'
import { marked } from '#contract/marks'
import { SITE_LIMITS, siteAddressSchema, type SiteAddress } from '#contract/sites'
import { t, TextError, textOf } from '#core/base'
import {
  converting,
  filePath,
  optional,
  required,
  requireOneOf,
  secretIn,
  secretKeys,
  textFile,
  type Secret,
  type Source,
} from '#main/config/fields'
import { parseServerUrl } from '#main/remote/server-url'
import { defineResource, enabledKey, KeptSecret } from '../platform/resources'
import { isUnsaved, passwordFileOf, unsealSecret } from '../platform/stored-secret'
import { NO_MEMORY, storedSiteSchema, type StoredSite } from './schemas'

export interface SiteSpec extends SiteAddress {
  readonly secret: Secret
  readonly enabled?: boolean
}

export interface SiteEntry extends StoredSite {
  /** The token of a declared site, or one that cannot be saved. It is never stored. */
  readonly secret?: Secret
}

const { name, url, via } = siteAddressSchema.entries

const serverUrl = v.pipe(
  marked(url, 'audited'),
  converting((text: string) => {
    const parsed = parseServerUrl(text)
    return parsed.ok ? parsed.value.href : new TextError(textOf(parsed.error, 'message'))
  }),
)

const authorities = v.pipe(
  marked(v.string(), 'address'),
  v.trim(),
  v.maxLength(SITE_LIMITS.caCharactersMax),
  v.includes('-----BEGIN CERTIFICATE', saying(t`The value contains no PEM certificate.`)),
  v.excludes('PRIVATE KEY', saying(t`The value contains a private key. Specify only certificates.`)),
)

const authoritiesFile = (source: Source) =>
  v.pipe(
    marked(textFile(source), 'address'),
    converting(({ text }: { path: string; text: string }) => {
      const parsed = v.safeParse(authorities, text)
      return parsed.success ? parsed.output : new TextError(issueText(parsed.issues[0]))
    }),
  )

const schema = (source: Source) =>
  v.pipe(
    v.strictObject({
      name: required(name, 'Its clusters are shown as NAME/CLUSTER.'),
      url: required(serverUrl, 'The address of its server.'),
      via: optional(via.wrapped, 'The SSH host from which the address is reached.'),
      sshConfig: optional(marked(filePath(source), 'address'), 'The SSH configuration. Default: ~/.ssh/config.'),
      ca: optional(authorities, 'The certificate authorities to trust, as PEM text.'),
      caFile: optional(authoritiesFile(source), 'A PEM file with the certificate authorities to trust.'),
      ...secretKeys(source, 'token', 'a token of that server', (token) =>
        token.length > SITE_LIMITS.tokenCharactersMax ? t`The token is too long.` : null,
      ),
      ...enabledKey,
    }),
    requireOneOf('tokenFile', 'tokenEnv'),
    v.transform((site): SiteSpec => ({
      ...addressOf({ ...site, ...(site.caFile !== undefined && { ca: site.caFile }) }),
      secret: secretIn(site, 'token') ?? { value: '' },
      ...(site.enabled === false && { enabled: false }),
    })),
  )

/** Returns only the fields that decide who gets the token, and the name. */
export const addressOf = (site: SiteAddress): SiteAddress => v.parse(siteAddressSchema, site)

function tokenKeyOf({ token, tokenVersion = '', secret }: SiteEntry) {
  const tokenFile = secret?.file ?? passwordFileOf(token)
  const exported = tokenFile === undefined ? undefined : () => ({ tokenFile })
  if (tokenFile !== undefined && token.kind !== 'sealed') return { tokenFile }
  if (secret?.variable !== undefined) return { tokenEnv: secret.variable }
  const read: KeptSecret['read'] = async (store) => secret?.value ?? unsealSecret(store, token)
  return { token: new KeptSecret(tokenVersion, read, exported, isUnsaved(token)) }
}

export const siteResource = defineResource<SiteSpec, SiteEntry>({
  kind: 'site',
  plural: 'sites',
  description: 'Other servers, whose clusters this console shows beside its own.',
  schema,
  columns: ['url', 'via'],
  stored: { file: 'sites', entry: storedSiteSchema },
  key: (site) => site.name.toLowerCase(),
  name: (site) => site.name,
  countMax: SITE_LIMITS.sitesMax,
  sharing: 'this-server',
  onDetach: 'keep',
  access: { read: 'admin', write: 'admin', scope: 'console' },
  canDisable: true,
  entryOf: (spec) => ({ ...spec, token: { kind: 'none' }, ...NO_MEMORY }),
  specOf: (site) => ({ ...addressOf(site), ...tokenKeyOf(site), enabled: site.enabled }),
})
