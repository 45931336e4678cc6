/** The version of all JSON output. A breaking change increments it. */
export const JSON_VERSION = 1
