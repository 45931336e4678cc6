/** Reads how a container is defined: its mounts, its policies, and what it runs at a start. */
import path from 'node:path'
import type { Mount } from '#contract/deployment'
import { ok, type Result } from '#core/base'
import type { Container, Project } from '#main/docker'
import { lastingNamesOf } from '#main/docker/container'
import { readFile } from '#main/docker/files'
import { repairVolumeOf } from '#main/docker/workshop'
import type { Definition } from './place'

/** Docker's default of 10 s is too short for a checkpoint or a snapshot. A failover waits 60 s for a stop. */
const STOP_SECONDS_MIN = 45
const FILES = { countMax: 4, bytesMax: 64 * 1024 }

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

/** Returns the command, followed by the matching files that it names by their paths, without comments. */
export async function readCommand(
  { client }: Project,
  { id, command, workingDirectory }: Container,
  names: RegExp,
  signal?: AbortSignal,
): Promise<Result<string>> {
  const line = command.join(' ')
  const words = [...new Set(line.split(/[\s;&|='"]+/))].filter((word) => word.includes('/') && names.test(word))
  const texts = [line]
  for (const word of words.slice(0, FILES.countMax)) {
    const file = path.posix.resolve('/', workingDirectory, word)
    const read = await readFile(client, id, { file, part: 'start', bytesMax: FILES.bytesMax, signal })
    if (read.ok) texts.push(read.value.text.replace(/^[ \t]*#.*/gm, ''))
    else if (read.error.code === 'unreachable') return read
  }
  return ok(texts.join('\n'))
}

export async function readDefinition(
  project: Project,
  container: Container,
  peerName: string | null,
): Promise<Result<Definition>> {
  const startup = await readCommand(project, container, /\.sh$/)
  if (!startup.ok) return startup
  const { service, labels, environment } = container
  return ok({
    name: service,
    file: container.project === '' ? null : (labels['com.docker.compose.project.config_files'] ?? 'compose.yaml'),
    peerName,
    aliases: lastingNamesOf(container),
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
