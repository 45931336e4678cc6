/** `quorate site`: the servers whose clusters the console shows beside its own. */
import path from 'node:path'
import { Command, InvalidArgumentError } from 'commander'
import { isSiteName, SITE_LIMITS, type Site, type SiteState } from '#contract/sites'
import { fail, ok, type Result } from '#core/base'
import { knownOr } from '#core/observation'
import type { ConsoleClient } from '#wire/client'
import { readTextFile } from '../text-file'
import { localTime, tableOutcome } from './alerts/history-access'
import { acquireConsole, noConsoleFailure } from './console-connection'
import { EXIT } from './exit-codes'
import { dataOption, jsonOption } from './flags'
import { failed, printed, type Finish, type Outcome } from './outcome'
import { acceptNewOption, allowCommandsOption, sshConfigOption, sshOptions, type SshFlags } from './ssh-options'
import { withTunnels } from './tunnels'
import { standardInput } from '../terminal/input'

interface AddFlags extends SshFlags {
  readonly data: string
  readonly tokenFile: string
  readonly via?: string
  readonly ca?: string
}

const LABELS: Readonly<Record<SiteState, string>> = {
  connecting: 'connecting',
  connected: 'connected',
  disabled: 'disabled',
  unreachable: 'unreachable',
  rejected: 'token rejected',
  'upgrade-server': 'upgrade the server',
  'upgrade-client': 'upgrade this Quorate',
}

const publicSite = ({ name, url, via, state, failure, lastSeenAtMs, clusters, server }: Site): object => ({
  name,
  url,
  via,
  state,
  error: failure && { code: failure.code, message: failure.message, hint: failure.hint ?? null },
  lastSeenAtMs,
  clusters,
  serverVersion: server?.version ?? null,
  user: server?.user ?? null,
  role: server?.role ?? null,
  keyExchange: server?.keyExchange ?? null,
})

async function withConsole(
  dataDirectory: string,
  savesChanges: boolean,
  run: (client: ConsoleClient) => Promise<Outcome>,
): Promise<Outcome> {
  const acquired = await acquireConsole(dataDirectory, { isNeeded: true, isReadOnly: true, savesChanges })
  if (acquired?.ok !== true) return failed(acquired?.error ?? noConsoleFailure(dataDirectory))
  const { client, release } = acquired.value
  return run(client).finally(release)
}

/** Returns the text without the white space around it. */
async function readNonEmpty(file: string, what: string, bytesMax: number): Promise<Result<string, 'usage'>> {
  const name = `The ${what} file ${file}`
  const text = await readTextFile(file, { bytesMax, name, standardInput })
  if (!text.ok) return fail('usage', text.error.message, text.error.hint)
  return text.value.trim() === '' ? fail('usage', `${name} is empty.`) : ok(text.value.trim())
}

async function add(name: string, url: string, flags: AddFlags): Promise<Outcome> {
  const { data, via, tokenFile } = flags
  const token = await readNonEmpty(tokenFile, 'token', SITE_LIMITS.tokenCharactersMax)
  if (!token.ok) return failed(token.error)
  const ca = flags.ca === undefined ? null : await readNonEmpty(flags.ca, 'CA', SITE_LIMITS.caCharactersMax)
  if (ca?.ok === false) return failed(ca.error)
  const { sshConfig } = sshOptions(flags)
  const wanted = {
    name,
    url,
    token: token.value,
    tokenFile: path.resolve(tokenFile),
    ...(ca && { ca: ca.value }),
    ...(via !== undefined && { via }),
    ...(sshConfig !== undefined && { sshConfig }),
  }
  const request = (): Promise<Outcome> =>
    withConsole(data, true, async (client) => {
      const added = await client.call('sites.add', wanted, { timeoutMs: SITE_LIMITS.addTimeoutMs })
      if (!added.ok) return failed(added.error)
      const { server, clusters, failure, isTokenSaved } = added.value
      const text = server
        ? `Added site ${name}: ${clusters} ${clusters === 1 ? 'cluster' : 'clusters'}, as ${server.user} (${server.role}).`
        : `Added site ${name}, but it is not connected. ${failure?.message ?? ''}`
      return {
        ...printed(text, EXIT.ok, { site: publicSite(added.value) }),
        ...(!isTokenSaved && {
          stderr:
            '! The token is not saved, and ends with the console. Give it in a regular file that stays in place.\n',
        }),
      }
    })
  // A first connection from this process records the host's key, or the consent, for the console.
  return via !== undefined && (flags.acceptNew === true || flags.allowCommands === true)
    ? withTunnels({ via, ...sshOptions(flags) }, flags, data, request)
    : request()
}

async function list(client: ConsoleClient): Promise<Outcome> {
  const sites = await client.call('sites.list', {})
  if (!sites.ok) return failed(sites.error)
  const rows = sites.value.map(({ name, url, via, state, clusters, server, failure, lastSeenAtMs }) => [
    name,
    via === null ? url : `${url} via ${via}`,
    LABELS[state],
    String(clusters),
    server
      ? `${server.user} (${server.role}), Quorate ${server.version}${server.keyExchange === null ? '' : `, key exchange ${knownOr(server.keyExchange, 'unknown')}`}`
      : [failure?.message, failure?.hint, lastSeenAtMs !== null && `Last seen ${localTime(lastSeenAtMs)}.`]
          .filter(Boolean)
          .join(' '),
  ])
  const none = 'There are no sites. Add one with `quorate site add NAME URL --token-file FILE`.'
  return tableOutcome(['SITE', 'URL', 'STATE', 'CLUSTERS', 'DETAILS'], rows, none, {
    sites: sites.value.map(publicSite),
  })
}

async function remove(client: ConsoleClient, name: string): Promise<Outcome> {
  const removed = await client.call('sites.remove', { name })
  return removed.ok ? printed(`Removed site ${name}.`, EXIT.ok, { removed: name }) : failed(removed.error)
}

function parseName(text: string): string {
  if (isSiteName(text)) return text
  throw new InvalidArgumentError(
    'Use up to 32 letters, digits, dots, dashes or underscores, starting with a letter or digit.',
  )
}

export function siteCommand(dataDirectory: string, finish: Finish): Command {
  const command = (name: string, description: string): Command =>
    new Command(name).description(description).addOption(jsonOption()).addOption(dataOption(dataDirectory))
  return new Command('site')
    .description('show the clusters of other servers beside your own')
    .addCommand(
      command('add', 'connect to a server; with the name and URL of a site, replace its token')
        .argument('<name>', 'the name under which its clusters are listed', parseName)
        .argument('<url>', "the address of the server's page")
        .requiredOption('--token-file <file>', 'the file with a token from `quorate token create`')
        .option('--ca <file>', "the certificate of the authority that issued the server's")
        .option('--via <host>', 'reach the URL from this SSH host')
        .addOption(sshConfigOption())
        .addOption(acceptNewOption())
        .addOption(allowCommandsOption())
        .addHelpText(
          'after',
          `
The token goes to the desktop app's secret store. Without one, the file is read again at each connection.

Examples:
  $ quorate site add eu-1 https://ops.example:8443/ --token-file eu-1.token
  $ quorate site add shop-7 http://127.0.0.1:8080/ --via shop-7 --token-file shop-7.token`,
        )
        .action(async (name: string, url: string, flags: AddFlags) => finish(await add(name, url, flags))),
    )
    .addCommand(
      command('list', 'list the sites, and the state of each connection').action(async ({ data }: { data: string }) =>
        finish(await withConsole(data, false, list)),
      ),
    )
    .addCommand(
      command('remove', 'forget a site and its token; the server is not affected')
        .argument('<name>', 'the site', parseName)
        .action(async (name: string, { data }: { data: string }) =>
          finish(await withConsole(data, true, (client) => remove(client, name))),
        ),
    )
}
