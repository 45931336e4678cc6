/** The single origin of the app's pages. */
export const APP_SCHEME = 'app'
export const APP_HOST = 'quorate'
export const APP_ORIGIN = `${APP_SCHEME}://${APP_HOST}`
export const APP_PAGE = `${APP_ORIGIN}/index.html`

function parse(text: string): URL | null {
  try {
    return new URL(text)
  } catch {
    return null
  }
}

/**
 * Compares the URL part by part: in Node the origin of a custom scheme is 'null', and a prefix match proves nothing.
 */
export function isAppUrl(text: string): boolean {
  const url = parse(text)
  return (
    url !== null &&
    url.protocol === `${APP_SCHEME}:` &&
    url.host === APP_HOST &&
    url.username === '' &&
    url.password === ''
  )
}

/** Checks whether a navigation stays on the current page: a reload or a fragment change. */
export function isSamePage(target: string, current: string): boolean {
  const to = parse(target)
  const from = parse(current)
  return to !== null && from !== null && isAppUrl(target) && to.pathname === from.pathname && to.search === from.search
}
