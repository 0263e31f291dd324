/** Reads data that pack-page.ts has put into the page. */
export const unpack = async <A>(id: string): Promise<A> => {
  const text = atob(document.getElementById(id)?.textContent ?? '')
  const bytes = new Uint8Array(text.length)
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i)
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate'))
  // The cast is safe: this script and the data from pack-page.ts come from the same build and are in the same file.
  return (await new Response(stream).json()) as A
}
