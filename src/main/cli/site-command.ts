/** `quorate site`: the servers whose clusters the console shows beside its own. */
import path from 'node:path'
import { Command, InvalidArgumentError } from 'commander'
import { isSiteName, SITE_LIMITS, type SiteState } from '#contract/sites'
import { fail, ok, type Result } from '#core/base'
import { knownOr } from '#core/observation'
import { publicSite } from '../public-json/sites'
import { readTextFile } from '../text-file'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { EXIT } from './exit-codes'
import { localTime } from './local-time'
import { tableOutcome, abort, must, printed, type Outcome } from './outcome'
import { isRemote } from './running-console'
import { acceptNewOption, allowCommandsOption, sshConfigOption, sshOptions, type SshFlags } from './ssh-options'
import { withTunnels } from './tunnels'
import { standardInput } from '../terminal/input'

interface AddFlags extends SshFlags {
  readonly data: string
  readonly tokenFile: readonly string[]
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

/** Returns the text without the white space around it. */
async function readNonEmpty(file: string, what: string, bytesMax: number): Promise<Result<string, 'usage'>> {
  const name = `The ${what} file ${file}`
  const text = await readTextFile(file, { bytesMax, name, standardInput })
  if (!text.ok) return fail('usage', text.error.message, text.error.hint)
  return text.value.trim() === '' ? fail('usage', `${name} is empty.`) : ok(text.value.trim())
}

async function add(context: Context<AddFlags>, name: string, url: string): Promise<Outcome> {
  const { flags } = context
  const { data, via } = flags
  // One of the two would be the server's token, which must not reach the site.
  if (isRemote() && flags.tokenFile.length > 1)
    abort(
      'usage',
      "For this command, --token-file specifies the site's token.",
      "Specify the server's token in QUORATE_TOKEN or QUORATE_TOKEN_FILE.",
    )
  const tokenFile = flags.tokenFile.at(-1) ?? ''
  const token = must(await readNonEmpty(tokenFile, 'token', SITE_LIMITS.tokenCharactersMax))
  const ca = flags.ca === undefined ? null : must(await readNonEmpty(flags.ca, 'CA', SITE_LIMITS.caCharactersMax))
  const { sshConfig } = sshOptions(flags)
  const wanted = {
    name,
    url,
    token,
    ...(!isRemote() && { tokenFile: path.resolve(tokenFile) }),
    ...(ca && { ca }),
    ...(via !== undefined && { via }),
    ...(sshConfig !== undefined && { sshConfig }),
  }
  const request = async (): Promise<Outcome> => {
    const added = await context.call('sites.add', wanted, { timeoutMs: SITE_LIMITS.addTimeoutMs })
    const { server, clusters, failure, isTokenSaved } = added
    const text = server
      ? `Added site ${name}: ${clusters} ${clusters === 1 ? 'cluster' : 'clusters'}, as ${server.user} (${server.role}).`
      : `Added site ${name}, but it is not connected. ${failure?.message ?? ''}`
    return {
      ...printed(text, EXIT.ok, { site: publicSite(added) }),
      ...(!isTokenSaved && {
        stderr: `! The token is not saved, and will be lost when the console stops. ${isRemote() ? 'Set QUORATE_SECRET_KEY_FILE for the server, and provide the token again.' : 'Provide the token in a regular file, and do not move or delete that file.'}\n`,
      }),
    }
  }
  // A first connection from this process records the host's key, or the consent, for the console.
  return via !== undefined && (flags.acceptNew === true || flags.allowCommands === true)
    ? withTunnels({ via, ...sshOptions(flags) }, flags, data, request)
    : request()
}

async function list({ call }: Context): Promise<Outcome> {
  const sites = await call('sites.list', {})
  const rows = sites.map(({ name, url, via, state, clusters, server, failure, lastSeenAtMs }) => [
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
  return tableOutcome(['SITE', 'URL', 'STATE', 'CLUSTERS', 'DETAILS'], rows, none, { sites: sites.map(publicSite) }, [
    'CLUSTERS',
    'URL',
  ])
}

async function remove({ call }: Context, name: string): Promise<Outcome> {
  await call('sites.remove', { name })
  return printed(`Removed site ${name}.`, EXIT.ok, { removed: name })
}

function parseName(text: string): string {
  if (isSiteName(text)) return text
  throw new InvalidArgumentError(
    'Use up to 32 letters, digits, dots, dashes or underscores, starting with a letter or digit.',
  )
}

export function siteCommand(): Command {
  return new Command('site')
    .description('show the clusters of other servers beside your own')
    .addCommand(
      defineCommand({
        name: 'add',
        description: 'connect to a server, or replace the token of an existing site with the same name and URL',
        console: 'embedded',
        intent: 'saves',
        run: add,
      })
        .argument('<name>', "the name under which the site's clusters are listed", parseName)
        .argument('<url>', "the URL of the server's web interface")
        .requiredOption(
          '--token-file <file>',
          'file containing a token from `quorate token create`',
          (file, earlier: string[] = []) => [...earlier, file],
        )
        .option('--ca <file>', 'CA certificate for verifying the server')
        .option('--via <host>', 'connect to the URL through this SSH host')
        .addOption(sshConfigOption())
        .addOption(acceptNewOption())
        .addOption(allowCommandsOption())
        .addHelpText(
          'after',
          `
The token is saved encrypted.

Examples:
  $ quorate site add eu-1 https://ops.example:8443/ --token-file eu-1.token
  $ quorate site add shop-7 http://127.0.0.1:8080/ --via shop-7 --token-file shop-7.token`,
        ),
    )
    .addCommand(
      defineCommand({
        name: 'list',
        description: 'list the sites, and the state of each connection',
        console: 'embedded',
        run: list,
      }),
    )
    .addCommand(
      defineCommand({
        name: 'remove',
        description: 'forget a site and its token; the server is not affected',
        console: 'embedded',
        intent: 'saves',
        run: remove,
      }).argument('<name>', 'the site', parseName),
    )
}
