/** The content type of XML responses. Sync clients accept no other spelling. */
export const xmlContentType = "application/xml; charset=utf-8";

/** The beginning of every document. */
export const xmlDeclaration = '<?xml version="1.0" encoding="utf-8"?>\n';
