import { PORT_MAX } from '#contract/fields'

const ENDPOINT = /^(?:\[[0-9a-fA-F:.%]+\]|[^\s:/@]+):(\d{1,5})$/

/** Returns whether a text is host:port with a valid port. */
export function isEndpoint(text: string): boolean {
  const port = Number(ENDPOINT.exec(text)?.[1] ?? 0)
  return port > 0 && port <= PORT_MAX
}
