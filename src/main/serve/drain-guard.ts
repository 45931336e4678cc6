/** The drain guard's webhook: an AdmissionReview (admission.k8s.io/v1) in, and the same with its verdict out. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import * as v from 'valibot'
import type { Eviction, Verdict } from '#console/maintenance/drain-guard'
import { parseBody } from './api/input'
import { ApiError } from './api/route'
import { sendFailure, sendJson, sendText } from './respond'

const REVIEW = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview' } as const
const NAME_CHARACTERS_MAX = 253

const name = v.optional(v.pipe(v.string(), v.maxLength(NAME_CHARACTERS_MAX)), '')
const withDryRun = v.nullish(v.object({ dryRun: v.nullish(v.array(v.string())) }))
const requestSchema = v.object({
  uid: v.string(),
  resource: v.object({ resource: v.string() }),
  subResource: name,
  namespace: name,
  name,
  userInfo: v.optional(v.object({ username: v.optional(v.string()) })),
  dryRun: v.nullish(v.boolean()),
  object: v.nullish(v.object({ deleteOptions: withDryRun })),
})
const reviewEntries = { apiVersion: v.literal(REVIEW.apiVersion), kind: v.literal(REVIEW.kind), request: requestSchema }
type Request = v.InferOutput<typeof requestSchema>

/** `kubectl drain --dry-run=server` marks only the options of the deletion. */
const isDryRun = ({ dryRun, object }: Request): boolean =>
  dryRun === true || (object?.deleteOptions?.dryRun?.length ?? 0) > 0

async function respondTo(request: Request, context: string, review: (eviction: Eviction) => Promise<Verdict>) {
  const { uid, resource, subResource, namespace, userInfo } = request
  if (resource.resource !== 'pods' || subResource !== 'eviction') return { uid, allowed: true }
  const user = userInfo?.username?.slice(0, NAME_CHARACTERS_MAX) ?? 'unknown'
  const { isAllowed, text } = await review({
    context,
    namespace,
    name: request.name,
    isDryRun: isDryRun(request),
    user,
  })
  // A drain retries after 429, and gives up after any other code.
  if (!isAllowed) return { uid, allowed: false, status: { code: 429, reason: 'TooManyRequests', message: text } }
  // kubectl prints warnings, so a dry run shows that the guard is reached.
  return { uid, allowed: true, ...(text !== null && isDryRun(request) && { warnings: [text] }) }
}

export async function serveDrainGuard(
  request: IncomingMessage,
  response: ServerResponse,
  context: string,
  review: (eviction: Eviction) => Promise<Verdict>,
): Promise<void> {
  if (request.method !== 'POST') return sendText(response, 405, 'Only POST is supported.', { Allow: 'POST' })
  try {
    const body = await parseBody(reviewEntries, request)
    sendJson(response, 200, { ...REVIEW, response: await respondTo(body['request'] as Request, context, review) })
  } catch (error) {
    if (!(error instanceof ApiError)) throw error
    const failure = { ...error.failure, hint: `Send an AdmissionReview of ${REVIEW.apiVersion}.` }
    sendFailure(response, failure.code === 'body-too-large' ? 413 : 400, failure)
  }
}
