/** Reads how a container is defined: its mounts, its policies, and what it runs at a start. */
import path from 'node:path'
import type { Readable } from 'node:stream'
import type { Mount } from '#contract/deployment'
import { ok, type Result } from '#core/base'
import type { Container, Project } from '#main/docker'
import { repairVolumeOf } from '#main/docker/workshop'
import type { Definition } from './place'

/** Docker's default of 10 s is too short for a checkpoint or a snapshot. A failover waits 60 s for a stop. */
const STOP_SECONDS_MIN = 45
const SCRIPTS = { countMax: 4, bytesMax: 64 * 1024 }
const TAR_HEADER_BYTES = 512

export const stopSecondsOf = ({ stopSeconds }: Container): number => Math.max(stopSeconds, STOP_SECONDS_MIN)

function mountsOf({ containers }: Project, { name, mounts, memoryPaths }: Container): Mount[] {
  const others = containers.filter((each) => each.name !== name).flatMap((each) => each.mounts)
  const kindOf = ({ Type, RW, Source }: Container['mounts'][number]): Mount['kind'] => {
    if (Type === 'tmpfs') return 'memory'
    if (!RW) return 'read-only'
    return others.some((each) => each.Source === Source) ? 'shared' : 'own'
  }
  // A tmpfs covers the image's volume at the same path.
  const kinds = new Map<string, Mount['kind']>([
    ...mounts.map((each) => [path.posix.resolve('/', each.Destination), kindOf(each)] as const),
    ...memoryPaths.map((each) => [path.posix.resolve('/', each), 'memory'] as const),
  ])
  return [...kinds].map(([at, kind]) => ({ path: at, kind })).sort((one, other) => (one.path < other.path ? -1 : 1))
}

/** Returns the start of the only file in a tar archive, without comments. */
async function scriptIn(archive: Readable): Promise<string> {
  let bytes = Buffer.alloc(0)
  for await (const chunk of archive as AsyncIterable<Buffer>) {
    bytes = Buffer.concat([bytes, chunk])
    if (bytes.length >= SCRIPTS.bytesMax) break
  }
  return bytes.toString('utf8', TAR_HEADER_BYTES, SCRIPTS.bytesMax).replace(/\0+|^[ \t]*#.*/gm, '')
}

/** Returns the command, followed by the shell scripts that it names by their paths. */
async function readStartup({ client }: Project, { id, command, workingDirectory }: Container): Promise<Result<string>> {
  const line = command.join(' ')
  const files = [...new Set(line.split(/[\s;&|'"]+/))].filter((word) => word.includes('/') && word.endsWith('.sh'))
  const texts = [line]
  for (const file of files.slice(0, SCRIPTS.countMax)) {
    const query = `path=${encodeURIComponent(path.posix.resolve('/', workingDirectory, file))}`
    const script = await client.stream({ path: `/containers/${id}/archive?${query}` }, scriptIn)
    if (script.ok) texts.push(script.value)
    else if (script.error.code === 'unreachable') return script
  }
  return ok(texts.join('\n'))
}

export async function readDefinition(
  project: Project,
  container: Container,
  peerName: string | null,
): Promise<Result<Definition>> {
  const startup = await readStartup(project, container)
  if (!startup.ok) return startup
  const { id, service, containerName, hostname, networks, labels, environment } = container
  const aliases = new Set([service, containerName, hostname, ...networks.flatMap(({ Aliases }) => Aliases)])
  return ok({
    name: service,
    file: container.project === '' ? null : (labels['com.docker.compose.project.config_files'] ?? 'compose.yaml'),
    peerName,
    aliases: [...aliases].filter((each) => each !== id.slice(0, 12)).sort(),
    mounts: mountsOf(project, container),
    startsAtBoot: container.restartPolicy === 'always',
    isRemovedOnStop: container.isRemovedOnStop,
    stopTimeoutMs: stopSecondsOf(container) * 1_000,
    repairVolume: repairVolumeOf(container),
    startup: {
      script: startup.value
        .replaceAll('\\\n', ' ')
        .replace(
          /\$(?:\{(\w+)(?::?[-?][^}]*)?\}|(\w+))/g,
          (all, braced?: string, bare?: string) => environment.get(braced ?? bare ?? '') ?? all,
        ),
      environment,
      workingDirectory: container.workingDirectory || '/',
    },
  })
}
