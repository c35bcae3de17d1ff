/// <reference types="vite/client" />

/** The folder of the document frame, relative to the web app's scripts. See build/document-frame.ts. */
declare module "virtual:frame-folder" {
  const folder: string;
  export default folder;
}
