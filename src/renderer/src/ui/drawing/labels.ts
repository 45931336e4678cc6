/** Where the texts of links stand, so that none covers another or a member. Pure. */
import { halfLine, type HalfLine, type Point } from './layout'

export interface LinkText {
  readonly key: string
  readonly from: Point
  readonly to: Point
  readonly lines: readonly string[]
  /** The places to try, best first, as shares of the sender's half: 1 is the middle of the link. */
  readonly shares: readonly number[]
}

interface Box {
  readonly left: number
  readonly top: number
  readonly width: number
  readonly height: number
}

export const LINE_PX = 13
const CHARACTER_PX = 6
/** A member with its epoch, name and role. */
const memberBox = ({ x, y }: Point): Box => ({ left: x - 34, top: y - 36, width: 80, height: 98 })
const overlap = (a: Box, b: Box): boolean =>
  a.left < b.left + b.width && b.left < a.left + a.width && a.top < b.top + b.height && b.top < a.top + a.height

function boxOf({ label, anchor, normal }: HalfLine, lines: readonly string[]): Box {
  const [width, height] = [Math.max(...lines.map((line) => line.length)) * CHARACTER_PX, lines.length * LINE_PX]
  // Further lines grow away from the link.
  return {
    left: label.x - { start: 0, middle: width / 2, end: width }[anchor],
    top: label.y - 8 - (normal.y < 0 ? height - LINE_PX : 0),
    width,
    height,
  }
}

/** Earlier texts choose first. A text without a free place is left out. */
export function placeTexts(
  texts: readonly LinkText[],
  members: readonly Point[],
  nodeRadius: number,
  centre: Point,
): readonly (LinkText & Box)[] {
  const taken = members.map(memberBox)
  return texts.flatMap((text) => {
    const box = text.shares
      .map((share) => boxOf(halfLine(text.from, text.to, nodeRadius, centre, share), text.lines))
      .find((each) => !taken.some((other) => overlap(each, other)))
    if (!box) return []
    taken.push(box)
    return [{ ...text, ...box }]
  })
}
