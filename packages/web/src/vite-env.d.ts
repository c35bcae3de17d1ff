/// <reference types="vite/client" />

/** The folder of the documents' frame, relative to the page's scripts. See build/document-frame.ts. */
declare module "virtual:frame-folder" {
  const folder: string;
  export default folder;
}
