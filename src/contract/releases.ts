/** Which releases this one works with, as servers, sites and agents. */

export const OLDEST_PEER = '0.7'

/** `version` begins with a release's number. Anything else, such as 0.0.0, is a development build. */
export const isUnsupportedRelease = (version: string): boolean =>
  /^0\.[1-9]/.test(version) && version.localeCompare(OLDEST_PEER, 'en', { numeric: true }) < 0
