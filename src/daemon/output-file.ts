/**
 * `ceph daemon … --daemon-output-file PATH`: the monitor writes a command's JSON to a file on its own machine, and replies with
 * the file's path and size. The path `:tmp:` requests a new file, named after tmp_file_template.
 *
 * Source: ceph src/common/admin_socket.cc AdminSocket::execute_command of release 20.
 */
import { randomBytes } from 'node:crypto'
import { open } from 'node:fs/promises'
import { formatJson } from '#base/json.ts'
import type { OptionsView } from '#ceph/config/view.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { AdminReply } from '#io/admin/protocol.ts'
import { describeSystemError } from '#io/os/system-error.ts'
import { failed } from '#service/command/reply.ts'

/** The file is private, because the output may contain secrets. */
const FILE_MODE = 0o600

/** Opens the output file, runs the command and writes its output to the file. The command is not run if the file cannot be opened. */
export const replyIntoFile = async (
  options: OptionsView,
  { requestedPath, format }: { readonly requestedPath: string; readonly format: string },
  run: () => Promise<AdminReply>,
): Promise<AdminReply> => {
  if (format !== 'json' && format !== 'json-pretty')
    return failed(ERRNO.EINVAL, 'unsupported format for --output-file')
  const isTemporary = requestedPath === ':tmp:'
  const path = isTemporary
    ? options.string('tmp_file_template').replace(/X{6}$/, randomBytes(3).toString('hex'))
    : requestedPath
  try {
    const file = await open(path, isTemporary ? 'wx' : 'w', FILE_MODE)
    const { code, text, data } = await run()
    await file.writeFile(data).finally(() => file.close())
    const summary = { path, result: code, output: '', len: data.length }
    return { code, text, data: Buffer.from(formatJson(summary, true)) }
  } catch (error) {
    return failed(ERRNO.EIO, `output file '${path}' could not be written: ${describeSystemError(error)}`)
  }
}
