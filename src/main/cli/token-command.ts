/** `quorate token`: creates, lists and revokes access tokens, whether or not a console runs. */
import { Command, Option } from 'commander'
import * as v from 'valibot'
import {
  isGranted,
  siteGrants,
  TOKEN_ROLES,
  tokenFields,
  USER_NAME,
  USER_NAME_RULE,
  type TokenRole,
  type TokenInfo,
} from '#contract/access'
import { isSameName, oneLine, parseDuration } from '#core/base'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { EXIT } from './exit-codes'
import { localTime } from './local-time'
import { tableOutcome, messageOutcome, abort, must, printed, type Outcome } from './outcome'

interface CreateFlags {
  readonly data: string
  readonly role: TokenRole
  readonly cluster?: readonly string[]
  readonly site?: string[]
  readonly expires?: string
}

const clustersOf = ({ clusters, sites = [] }: TokenInfo): string =>
  `${clusters?.join(', ') ?? 'all'}${sites.length > 0 ? `; sites: ${sites.join(', ')}` : ''}`
const expiryOf = ({ expiresAtMs }: TokenInfo): string =>
  expiresAtMs === null ? 'never' : `${localTime(expiresAtMs)}${expiresAtMs <= Date.now() ? ' (expired)' : ''}`
function checkName(name: string): void {
  if (!USER_NAME.test(name)) abort('usage', `${name || 'An empty string'} is not a valid name.`, USER_NAME_RULE)
}

async function create({ flags, call }: Context<CreateFlags>, name: string): Promise<Outcome> {
  const { role, cluster: given, site: sites, expires } = flags
  checkName(name)
  const lifetimeMs = expires === undefined ? null : must(parseDuration(expires))
  if (!v.is(tokenFields.clusters, given ?? null))
    abort('usage', '--cluster needs the name of a cluster.', 'Omit --cluster to allow all clusters.')
  if (!v.is(siteGrants, sites ?? [])) abort('usage', "--site needs the name of a site, or '*' for all.")
  const isAtSite = (text: string): boolean => text.includes('/') && isGranted(sites, text.split('/')[0] ?? '')
  const listed = await call('clusters.list', {})
  const find = (text: string) =>
    listed.find((each) => isSameName(each.name, text)) ?? listed.find(({ id }) => id === text)
  const created = await call('tokens.create', {
    name,
    role,
    clusters: given ? [...new Set(given.map((text) => find(text)?.name ?? text))] : null,
    ...(sites && { sites }),
    expiresAtMs: lifetimeMs === null ? null : Date.now() + lifetimeMs,
  })
  const { token, ...info } = created
  const notes = [
    // The configuration file may declare it at the server's first start.
    ...(given ?? []).flatMap((text) =>
      find(text) || isAtSite(text) ? [] : [`! No cluster is named ${text} yet. Check the spelling.`],
    ),
    ...(sites && given && !given.some(isAtSite)
      ? ["! The token will not see any site's clusters unless you list them with --cluster SITE/NAME."]
      : []),
    `Token ${info.id} for ${name}: ${role}; clusters: ${clustersOf(info)}; expires: ${expiryOf(info)}. It is shown only once.`,
  ]
  return { ...printed(token, EXIT.ok, { token, ...info }), stderr: notes.map((each) => `${oneLine(each)}\n`).join('') }
}

async function list({ call }: Context): Promise<Outcome> {
  const listed = await call('tokens.list', {})
  const rows = listed.map((each) => [
    each.id,
    each.name,
    each.enabled === false ? `${each.role} (disabled)` : each.role,
    clustersOf(each),
    expiryOf(each),
    each.createdAtMs === null
      ? 'in the configuration file'
      : `${localTime(each.createdAtMs)} by ${each.createdBy ?? ''}`,
  ])
  const headings = ['ID', 'NAME', 'ROLE', 'CLUSTERS', 'EXPIRES', 'CREATED']
  return tableOutcome(headings, rows, 'There are no tokens.', { tokens: listed }, ['CREATED'])
}

async function revoke({ call }: Context, name: string): Promise<Outcome> {
  checkName(name)
  const revoked = await call('tokens.revoke', { name })
  const names = revoked.map((each) => `${each.id} of ${each.name}`).join(', ')
  return messageOutcome(`Revoked token ${names}, and ended any open sessions.`, { revoked })
}

export const tokenCommand = (): Command =>
  new Command('token')
    .description('create, list or revoke tokens for signing in to a server')
    .addCommand(
      defineCommand({
        name: 'create',
        description: 'create a token and print it, once',
        console: 'history',
        intent: 'adds',
        run: create,
      })
        .argument('<name>', 'name of the person or program, as shown in silences, operations and the audit log')
        .addOption(new Option('--role <role>', "the token's role").choices(TOKEN_ROLES).makeOptionMandatory())
        .option(
          '--cluster <name>',
          'limit the token to this cluster; may be repeated',
          (text, before: readonly string[] = []) => [...before, text],
        )
        .option(
          '--site <name>',
          "let the token view this site, or '*' for all; may be repeated",
          (text, before: readonly string[] = []) => [...before, text],
        )
        .option('--expires <span>', 'how long the token is valid: 12h, 90d; default: until it is revoked'),
    )
    .addCommand(
      defineCommand({
        name: 'list',
        description: 'list the tokens, without their secrets',
        console: 'history',
        run: list,
      }),
    )
    .addCommand(
      defineCommand({
        name: 'revoke',
        description: 'revoke a token, and end its open sessions',
        console: 'history',
        intent: 'saves',
        run: revoke,
      }).argument('<name>', 'a token ID, or a name to revoke all tokens with that name'),
    )
