/** Parses the path, query and body of a request. No message repeats a value, which may be a secret. */
import type { IncomingMessage } from 'node:http'
import * as v from 'valibot'
import { ApiError } from './route'

export const BODY_BYTES_MAX = 64 * 1024
const KEY_CHARACTERS_MAX = 80

const invalid = (message: string): ApiError =>
  new ApiError({ code: 'invalid-input', message, hint: 'GET /openapi.json describes every request.' })

/**
 * Returns the value of the pattern's parameter, or null if the path does not match. Slashes split before decoding. A
 * parameter that is not last may contain plain slashes: the ids of alerts have some, and a proxy may decode them.
 */
export function matchPath(pattern: string, path: string): string | null {
  const [wanted, given] = [pattern.split('/'), path.replace(/\/$/, '').split('/')]
  const at = wanted.findIndex((part) => part.startsWith('{'))
  const extra = given.length - wanted.length
  if (extra > 0 && at >= 0 && at < wanted.length - 1) given.splice(at, 0, given.splice(at, extra + 1).join('/'))
  if (given.length !== wanted.length || wanted.some((part, i) => i !== at && part !== given[i])) return null
  try {
    return decodeURIComponent(given[at] ?? '')
  } catch {
    throw invalid('The path is not percent-encoded UTF-8.')
  }
}

function parseFields(place: 'query' | 'body', entries: v.ObjectEntries, value: unknown): Record<string, unknown> {
  const parsed = v.safeParse(v.strictObject(entries), value, { abortEarly: true })
  if (parsed.success) return parsed.output
  const [issue] = parsed.issues
  const key = JSON.stringify(v.getDotPath(issue)?.slice(0, KEY_CHARACTERS_MAX))
  if (issue.expected === 'never') throw invalid(`The ${place} has an unknown field ${key}.`)
  if (issue.input === undefined) throw invalid(`The ${place} lacks ${key}.`)
  throw invalid(`${key} in the ${place} is not valid.`)
}

export function parseQuery(entries: v.ObjectEntries, query: URLSearchParams): Record<string, unknown> {
  if (new Set(query.keys()).size < query.size) throw invalid('The query repeats a field.')
  return parseFields('query', entries, Object.fromEntries(query))
}

/** Stops collecting at the limit. The rest is discarded, so that the client can still read the response. */
const readBody = (request: IncomingMessage): Promise<Buffer> =>
  new Promise((resolve, reject) => {
    const chunks: Buffer[] = []
    let bytes = 0
    request.on('data', (chunk: Buffer) => {
      bytes += chunk.length
      if (bytes <= BODY_BYTES_MAX) chunks.push(chunk)
      else reject(new ApiError({ code: 'body-too-large', message: `The body exceeds ${BODY_BYTES_MAX} bytes.` }))
    })
    request.on('end', () => resolve(Buffer.concat(chunks)))
    request.on('error', () => reject(invalid('The body ended early.')))
  })

/** Any content type is read as JSON, and an empty body as `{}`. `isOpen` passes unknown fields on. */
export async function parseBody(
  entries: v.ObjectEntries,
  request: IncomingMessage,
  isOpen = false,
): Promise<Record<string, unknown>> {
  const bytes = await readBody(request)
  let value: unknown
  try {
    value = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes).trim() || '{}')
  } catch {
    throw invalid('The body is not JSON in UTF-8.')
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw invalid('The body is not a JSON object.')
  const known = Object.entries(value).filter(([key]) => !isOpen || Object.hasOwn(entries, key))
  return { ...value, ...parseFields('body', entries, Object.fromEntries(known)) }
}
