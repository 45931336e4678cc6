/** Reads a file of a container, which needs no shell and may be stopped. */
import type { Readable } from 'node:stream'
import type { DockerClient } from './client'
import type { Attempt } from './machine'

const BLOCK_BYTES = 512
/** The offsets in a header of tar. */
const HEADER = { size: 124, type: 156 }

export interface FilePart {
  readonly text: string
  readonly isWhole: boolean
}

interface FileRequest {
  readonly file: string
  readonly part: 'start' | 'end'
  readonly bytesMax: number
  readonly signal?: AbortSignal | undefined
}

/** Anything but a regular file is empty. The API cannot seek, so the end of a file takes all of it. */
async function firstFileIn(archive: Readable, { part, bytesMax }: FileRequest): Promise<FilePart> {
  let bytes = Buffer.alloc(0)
  let size: number | null = null
  let dropped = 0
  for await (const chunk of archive as AsyncIterable<Buffer>) {
    bytes = Buffer.concat([bytes, chunk])
    while (size === null && bytes.length >= BLOCK_BYTES) {
      const length = Number.parseInt(bytes.toString('latin1', HEADER.size, HEADER.size + 12), 8) || 0
      const isExtension = bytes.toString('latin1', HEADER.type, HEADER.type + 1) === 'x' && length <= BLOCK_BYTES
      const headerBytes = isExtension ? 2 * BLOCK_BYTES : BLOCK_BYTES
      if (bytes.length < headerBytes) break
      bytes = bytes.subarray(headerBytes)
      if (!isExtension) size = Math.max(0, length)
    }
    if (size === null) continue
    const skipped = part === 'end' ? Math.min(bytes.length, Math.max(0, size - bytesMax - dropped)) : 0
    dropped += skipped
    bytes = bytes.subarray(skipped)
    if (bytes.length >= Math.min(size, bytesMax)) break
  }
  return { text: bytes.toString('utf8', 0, Math.min(size ?? 0, bytesMax)), isWhole: (size ?? 0) <= bytesMax }
}

/** Fails with `bad-answer` if there is no such file. */
export const readFile = (client: DockerClient, id: string, request: FileRequest): Attempt<FilePart> =>
  client.stream(
    { path: `/containers/${id}/archive?path=${encodeURIComponent(request.file)}`, signal: request.signal },
    (archive) => firstFileIn(archive, request),
  )
