/** The responses that are not files. */
import type { OutgoingHttpHeaders, ServerResponse } from 'node:http'
import { PAGE_HEADERS } from '#contract/csp'
import type { Failure } from '#core/base'

export const SECURITY_HEADERS = { ...PAGE_HEADERS, 'X-Frame-Options': 'DENY' } as const

function send(
  response: ServerResponse,
  status: number,
  type: string,
  body: string,
  headers: OutgoingHttpHeaders,
): void {
  response
    .writeHead(status, {
      ...SECURITY_HEADERS,
      'Content-Security-Policy': "default-src 'none'; frame-ancestors 'none'",
      'Content-Type': `${type}; charset=utf-8`,
      'Cache-Control': 'no-store',
      ...headers,
    })
    .end(`${body}\n`)
}

export const sendText = (
  response: ServerResponse,
  status: number,
  text: string,
  headers: OutgoingHttpHeaders = {},
): void => send(response, status, 'text/plain', text, headers)

export const sendJson = (
  response: ServerResponse,
  status: number,
  value: unknown,
  headers: OutgoingHttpHeaders = {},
): void => send(response, status, 'application/json', JSON.stringify(value), headers)

export const sendFailure = (
  response: ServerResponse,
  status: number,
  error: Failure,
  headers: OutgoingHttpHeaders = {},
): void =>
  sendJson(response, status, { error: { code: error.code, message: error.message, hint: error.hint ?? null } }, headers)
