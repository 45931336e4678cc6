/** The options and the role that a container's command gives a server or a sentinel at each start. Pure. */
import path from 'node:path'
import { mountOf, type DefinedRole } from '#contract/deployment'
import { roleInEnvironment, type LaunchReader } from '#console/operations/deployment'
import { isSettable } from '#console/operations/set/catalogue'
import { SECRET, SHOWN } from './configuration'
import { CATALOGUE } from './set/catalogue'

const SERVER = /\b(?:redis|valkey)-(?:server|sentinel)\b[^\n]*|entrypoint\.sh (?:--|\S+\.conf)[^\n]*/g
const OPTION = new RegExp(`--(?:replica|slave)of +\\S+ +\\w+|--(?:${SHOWN}) +[^\\s;]+|--(?:${SECRET})\\b`, 'g')
const FOLLOW = '--replicaof {host} {port}'

function sentinelRole(script: string): DefinedRole {
  const [setting = 'sentinel monitor NAME HOST PORT', name = 'NAME', source = ''] =
    /sentinel monitor (\S+) (\S+) \d+/i.exec(script) ?? []
  return { source, setting, asReplica: `sentinel monitor ${name} {host} {port}`, asPrimary: '' }
}

function serverRole(argument: string | undefined, hasFile: boolean): DefinedRole {
  const host = argument?.split(/ +/)[1] ?? (hasFile ? '' : 'no')
  return {
    source: host.toLowerCase() === 'no' ? null : host,
    setting: argument ?? '',
    asReplica: FOLLOW,
    asPrimary: hasFile ? '--replicaof no one' : '',
  }
}

export const readLaunch: LaunchReader = (startup, mounts) => {
  const script = startup.script.replace(/['"]/g, '')
  const defined = roleInEnvironment(startup, 'REDIS', 'VALKEY')
  if (defined) return { options: `--replicaof ${defined.source ?? 'no one'}`, role: defined }
  const [command, another] = script.match(SERVER) ?? []
  // A script that chooses among several commands leaves the options unknown.
  if (command === undefined || another !== undefined) return { options: '' }
  const named = /^\S+ +(\S+\.conf)\b/.exec(command)?.[1]
  const file = named && path.posix.resolve(startup.workingDirectory, named)
  const isGenerated =
    file !== undefined && script.split(path.posix.basename(file)).length > 2 && !/(\[|test) (! )?-[efs] /.test(script)
  // CONFIG REWRITE replaces the file, so its whole folder must be mounted.
  const mount = file === undefined ? undefined : mountOf({ mounts }, file)
  const keepsRole = mount?.kind === 'own' && mount.path !== file && !isGenerated
  if (/-sentinel\b/.test(command)) return { options: '', ...(!keepsRole && { role: sentinelRole(script) }) }
  const options = Array.from(command.matchAll(OPTION), ([option]) => option)
  const tuning = Array.from(command.matchAll(/--([\w-]+)(?: +(?!--)[\w$-]+)?/g)).flatMap(([option, name = '']) =>
    isSettable(CATALOGUE, name.replace('slave', 'replica')) && !options.includes(option) ? option : [],
  )
  const argument = options.findLast((each) => /^--(replica|slave)of /.test(each))
  const isFixed = argument !== undefined || !(keepsRole || command.includes('--cluster-enabled yes'))
  const dataDirectory = path.posix.resolve(startup.workingDirectory, /--dir +(\/[^\s;]+)/.exec(command)?.[1] ?? '.')
  return {
    // They begin with the file that has the others, or with the program if there are no others.
    options: [isGenerated ? '…' : (file ?? 'redis-server'), ...options, ...tuning].join(' '),
    dataDirectory,
    ...(isFixed && { role: serverRole(argument, file !== undefined) }),
  }
}
