/** Returns the code of a system's or a library's error, such as `ENOENT`. */
export const errorCode = (error: unknown): string => (error as { readonly code?: string }).code ?? 'unknown'
