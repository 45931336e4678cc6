/** A question that a module asks, and that one module on a higher floor answers. Events use a topic instead. */
type Callback = (...args: never[]) => unknown

export interface Hook<Answer extends Callback> {
  (...args: Parameters<Answer>): ReturnType<Answer>
  register(answer: Answer): void
}

/** A hook has no default: a missing answer must not pass for an empty or safe one. */
export function createHook<Answer extends Callback>(): Hook<Answer> {
  let registered: Answer | undefined
  const call = (...args: Parameters<Answer>): ReturnType<Answer> => {
    if (registered === undefined) throw new Error('hook is not registered')
    return registered(...args) as ReturnType<Answer>
  }
  const register = (answer: Answer): void => {
    if (registered !== undefined) throw new Error('hook is already registered')
    registered = answer
  }
  return Object.assign(call, { register })
}
