import { t } from '#core/base'
import type { EngineDiscovery } from '../../attach/discovery'
import {
  parseShellCommands,
  settingsFromInvocation,
  settingsFromVariables,
  syntheticText,
  type CliTool,
  type ParsedSetting,
} from '../../attach/shell-parser'
import { DEFAULT_SOCKET } from '#main/docker/socket'

const TOOL: CliTool = {
  programs: ['docker'],
  flags: {
    '-H': 'address',
    '--host': 'address',
    '--tlscacert': 'ca',
    '--tlscert': 'certificate',
    '--tlskey': 'key',
    '--token': 'secret',
  },
  switches: { '--tls': 'tls', '--tlsverify': 'tls' },
  variables: { DOCKER_HOST: 'address', DOCKER_TLS_VERIFY: 'tls', DOCKER_CERT_PATH: 'certificates' },
}

const SWARM_TEXT = /\bDOCKER_HOST=|^[\s$]*(sudo )?docker\s+(-|(node|swarm|service|stack|info)\b)/m
/** Such a command runs the client of another engine. */
const IN_CONTAINER = /\b(exec|run|compose)\s/
const SOCKET_URL = /^\s*(unix:\/\/\/\S*docker\S*)\s*$/
const FILES_IN_CERT_PATH = { ca: 'ca.pem', certificate: 'cert.pem', key: 'key.pem' }
const SSH_HINT = t`Use the host in the ssh:// URL as the SSH host, and enter docker://${DEFAULT_SOCKET} as the address.`

function readText(text: string): readonly ParsedSetting[] | null {
  const url = SOCKET_URL.exec(text)?.[1]
  if (url !== undefined) return [['address', syntheticText(url)]]
  if (!SWARM_TEXT.test(text) || IN_CONTAINER.test(text)) return null
  const commands = parseShellCommands(text)
  return [
    ['host', syntheticText(DEFAULT_SOCKET)],
    ...settingsFromVariables(TOOL, commands),
    ...(settingsFromInvocation(TOOL, commands, text) ?? []),
  ]
}

function expandSetting([name, value]: ParsedSetting): readonly ParsedSetting[] {
  if (name === 'certificates')
    return Object.entries(FILES_IN_CERT_PATH).map(([field, file]) => [field, syntheticText(`${value.text}/${file}`)])
  if (name !== 'address') return [[name, value]]
  if (value.text.startsWith('ssh://')) return [['invalid', syntheticText(SSH_HINT)]]
  return value.text.startsWith('unix://')
    ? [['host', syntheticText(value.text.replaceAll('unix://', ''))]]
    : [[name, value]]
}

export const DISCOVERY: EngineDiscovery = {
  traces: {
    isAlsoAgent: true,
    programs: ['dockerd'],
    files: [],
    port: /\btcp:\/\/\S*:(\d+)/,
    socketFile: / (?:-H|--host)[ =]unix:\/\/(\/\S+)/,
  },
  readFile: readText,
  expandSetting,
}
