/** Selects the active planted bug. The code that edits.ts injects calls `isPlanted`. */
let planted: string | null = null

/** Activates one bug for everything that runs from now on; null deactivates it. */
export function plant(id: string | null): void {
  planted = id
}

export const isPlanted = (id: string): boolean => planted === id
